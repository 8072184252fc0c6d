name: A pull request whose plan is called release.plan.yml gets its preview
plan: none
steps:
  - open: feat
    files:
      release.plan.yml: |
        version: 1
        changes:
          - { id: login, adapter: clerk, op: redirect_allow, url: "https://shop.example/back" }
    expect: { status: complete, clerk: ["https://shop.example/back"] }
