module vulnerable

go 1.26
