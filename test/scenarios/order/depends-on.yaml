name: depends_on orders lines that pass no value
plan:
  - { id: second, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/2, depends_on: [first] }
  - { id: first, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    backwards: true
    expect: { status: complete, writes: ["POST /projects/*/branches", POST /**/reset_password, "POST /redirect_urls"] }
