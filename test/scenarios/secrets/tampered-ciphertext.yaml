name: A modified secret set fails to decrypt, and the line reports it
plan:
  - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
  - { id: two, adapter: clerk, op: redirect_allow, url: https://two.acme.example/, depends_on: [one] }
steps:
  - open: feat
    meanwhile:
      at: POST /redirect_urls
      do: [{ item: { of: run, sk: SEALED, set: { sealed: lk1.00000000.AAAA.AAAA } } }]
    expect: { status: failed, codes: [SEAL_UNREADABLE] }
