services:
  web:
    image: builds-web
    build: {context: ., args: [STAGE], secrets: [token], additional_contexts: {public: ./public}}
    volumes: ["./public:/public"]
secrets:
  token: {file: ./token}
