edition: 2
name: network
children:
  - id: process
    files: code
    run: [/usr/bin/python3, echo.py, serve, process]
    nodes: [n3]
    ports: {echo: {at: 7001, protocol: both}}
    uses: {PEER: first}
  - id: first
    image: REGISTRY/shop/web:v1
    mounts: {/app: ./code}
    run: [python, echo.py, serve, first]
    nodes: [n1]
    ports: {echo: {at: 7002, listen: 80, protocol: both}}
    uses: {PEER: process}
  - id: second
    image: REGISTRY/shop/web:v1
    mounts: {/app: ./code}
    run: [python, echo.py, serve, second]
    nodes: [n2]
    ports: {echo: {at: 7003, listen: 80, protocol: both}}
