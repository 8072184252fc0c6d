name: A deleted repository's stack and manual step cannot be destroyed, and are forgotten instead
rules: [I7]
policy: { version: 1, environments: { preview: { stacks: {} } } }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" }, depends_on: [db] }
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite., undo: Remove the bot. }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb }
steps:
  - open: feat
  - comment: /lockkeeper confirm invite
    expect: { status: complete }
  - command: retire acme/storefront
    chaos: &deleted [{ provider: github, on: GET /repos/*/*, fail: { status: 404 }, times: 1000 }]
    expect: { exit: 0, says: [cannot be destroyed without its source, cannot be undone, --forget] }
  - command: retire acme/storefront --yes
    chaos: *deleted
    except: { advice: The repository is gone only during this step }
    expect:
      { code: SOURCE_UNUSABLE, says: [3 resources left, --forget, "!lockkeeper run confirm"], neon: [feat], clerk: [] }
  - command: retire acme/storefront --forget --yes
    chaos: *deleted
    expect: { exit: 0, writes: 0, says: 0 resources left, neon: [feat] }
  - night: true
    chaos: *deleted
    expect: { log: "!lockkeeper aws retire", writes: 0 }
