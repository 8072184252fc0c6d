name: A built-in recipe creates once despite a lost response and duplicate messages, and hides its secrets
rules: [I1, I8, I10]
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.github.com] }
secrets: { GITHUB_TOKEN: canary-github-5d1e9c07ab }
plan:
  - id: hook
    recipe: github.repo_webhook
    owner: shop
    repo: web
    url: https://shop.example/hook
    secret: { secret: env://HOOKS_SIGNING }
steps:
  - open: feat
    twice: true
    chaos: [{ provider: rest, on: POST /**/hooks, drop: true, times: 1 }]
  - push: true
    expect: { status: complete, managed: 1 }
  - close: true
    expect: { status: complete, managed: 0, writes: ["DELETE /api.github.com/repos/shop/web/hooks/*"] }
