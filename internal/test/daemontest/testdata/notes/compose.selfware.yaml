name: notes
x-selfware: {update: {min_ready: 2s}}
services:
  web:
    x-selfware: {url: "http://${HOST}"}
