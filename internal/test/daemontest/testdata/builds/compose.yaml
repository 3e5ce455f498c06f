include: [web/compose.yaml]
x-selfware: {update: {min_ready: 1s}}
services:
  base:
    image: builds-base
    build:
      args: [STAGE]
      platforms: [linux/amd64, linux/arm64]
      ulimits: {nofile: {soft: 1000, hard: 2000}}
