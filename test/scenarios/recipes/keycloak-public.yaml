name: Adopting a confidential Keycloak client as a public one is refused, because its secret would be deleted
policy: { version: 1, environments: { preview: { http_hosts: [login.example.com] } } }
secrets: { KEYCLOAK_CLIENT_ID: lockkeeper-admin, KEYCLOAK_CLIENT_SECRET: canary-keycloak-5d1e90b7 }
plan:
  version: 1
  providers: { http: { keycloak: { base_url: https://login.example.com/admin } } }
  changes:
    - { id: app, recipe: keycloak.public_client, realm: shop, client_id: web }
world:
  - rest.put:
      path: /login.example.com/admin/realms/shop/clients/c1
      body: { id: c1, name: c1, clientId: web, protocol: openid-connect, publicClient: false, secret: in-use-0001 }
steps:
  - open: feat
    expect: { status: failed, lines: { app: { code: ADOPT_REQUIRED } } }
  - comment: /lockkeeper adopt app
    expect:
      status: failed
      lines: { app: { code: PARAM_INVALID, says: delete its secret } }
      rest: { /login.example.com/admin/realms/shop/clients/c1: { secret: in-use-0001 } }
