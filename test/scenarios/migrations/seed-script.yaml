name: A seed warns while its script differs from the one that ran
policy: { version: 1, events: { push: [] }, environments: { preview: { commands: {} } } }
plan:
  - { id: seed, adapter: command, op: run, run: npm run db:seed, once: true }
steps:
  - {
      open: feat,
      files: { package.json: '{"scripts":{"db:seed":"node seed.js"}}', seed.js: read('rows.csv'), rows.csv: a },
    }
  - {
      push: true,
      files: { rows.csv: b },
      expect: { ran: [], warnings: [{ says: its script or data was not applied }] },
    }
  - push: true
    files: { rows.csv: a, package.json: '{"version":"2","scripts":{"db:seed":"node seed.js"}}' }
    expect: { ran: [], warnings: [] }
  - { push: true, files: { package.json: "{" }, expect: { ran: [], warnings: [TOOL_WARNING] } }
