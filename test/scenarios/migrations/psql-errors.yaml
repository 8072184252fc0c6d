name: A seed warns while psql would ignore its errors
policy:
  version: 1
  events: { push: [] }
  environments:
    preview: { commands: {} }
plan:
  - &seed { id: seed, adapter: command, op: run, run: psql -Xf seed.sql, once: true }
steps:
  - { open: feat, expect: { warnings: [TOOL_WARNING], comment: [even if its SQL fails] } }
  - {
      push: true,
      plan: [{ <<: *seed, run: psql -v ON_ERROR_STOP=1 -f seed.sql }],
      expect: { warnings: [{ says: was not applied }] },
    }
