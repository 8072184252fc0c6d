name: A plan takes no lease and completes while another run is active
rules: [I4]
plan: [{ id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }]
steps:
  - open: feat
    meanwhile:
      at: POST /redirect_urls
      do:
        - command: plan
          expect: { exit: 0, kind: plan, status: complete }
    expect: { clerk: [https://feat.acme.example/], ledger: { cb: ["~lockkeeper"] } }
