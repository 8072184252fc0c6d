name: An approval given on GitHub waits until GitHub is available again
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    expect: { status: awaiting }
  - press: approve
    as: robin
    chaos: [{ provider: github, on: "GET /**/collaborators/**", times: 100, fail: { status: 502 } }]
    except: { replay: GitHub is available again for the redelivery }
    expect: { status: awaiting, writes: 0 }
  - schedule: 15
    chaos: [{ provider: github, on: "GET /**/collaborators/**", times: 100, fail: { status: 502 } }]
    except: { replay: GitHub is available again for the redelivery }
    expect: { status: awaiting, writes: 0, log: ["GitHub returned 502", "!the glass was broken"] }
  - schedule: 15
    expect: { status: complete, neon: [live], warnings: [], log: ["!the glass was broken"] }
