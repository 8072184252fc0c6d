# Pages previews share their variables, so a flag turns the feature on for each pull request's key, such as pr-42.
version: 1
rollback: restore
providers:
  cloudflare: { account: 5f1d0c9e8b7a46352413f0e9d8c7b6a5, project: storefront }
  launchdarkly: { project: storefront, environment: test }
changes:
  - id: pages
    adapter: cloudflare
    op: pages_env
    environments: [preview]
    vars: { LOG_LEVEL: debug }
  - { id: checkout, adapter: launchdarkly, op: flag_target, environments: [preview], flag: new-checkout }
  # The release stays in Sentry after the pull request closes.
  - id: errors
    recipe: sentry.release
    environments: [preview]
    organization: acme
    project: storefront
    version: "${ctx.git.sha}"
