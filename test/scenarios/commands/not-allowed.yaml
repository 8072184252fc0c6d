name: The policy must enable commands in each environment
policy: { version: 1, environments: { preview: { stacks: {} }, production: { commands: {} } } }
plan:
  - { id: smoke, adapter: command, op: run, run: ./smoke }
steps:
  - open: feat
    expect: { status: failed, problem: { code: POLICY_DENIED, says: environments.preview.commands }, ran: [] }
