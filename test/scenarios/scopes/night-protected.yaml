name: The nightly cleanup skips and reports protected resources
rules: [I7]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
  - policy:
      version: 1
      environments: { preview: { protected: true } }
  - close: true
    unheard: true
  - night: true
    except: { again: the pull request is closed and its removal refused }
    expect: { writes: 0, clerk: [https://feat.acme.example/], log: "clean-up skipped a scope" }
