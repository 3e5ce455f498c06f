CREATE TABLE orders (id serial PRIMARY KEY, release text NOT NULL);
