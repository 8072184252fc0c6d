name: An externally recreated resource is reported as neither removed nor pre-existing
plan: [{ id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }]
steps:
  - open: feat
  - edit: [{ clerk.recreate: { url: https://feat.acme.example/ } }]
  - close: true
    expect:
      status: complete
      kept: ["~recreated outside"]
      comment:
        - "Nothing removed, 1 resource kept"
        - "**Kept, but no longer managed here**"
        - "recreated outside"
        - "| forgotten |"
        - "!existed before"
        - "!removed |"
