name: Adding reset_on resets the branch, but removing it, restoring it or renaming the line does not
plan: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - open: feat
  - push: true
    plan: &first [{ id: db, adapter: neon, op: branch, name: feat, reset_on: 1 }]
    expect: { status: complete, writes: [POST /**/restore, POST /**/reset_password] }
  - push: true
    plan: [{ id: db, adapter: neon, op: branch, name: feat }]
    expect: &nothing { status: complete, writes: [] }
  - push: true
    plan: *first
    expect: *nothing
  - push: true
    plan: [{ id: renamed, adapter: neon, op: branch, name: feat, reset_on: 1 }]
    expect: *nothing
  - push: true
    expect: *nothing
  - push: true
    plan: [{ id: renamed, adapter: neon, op: branch, name: feat, reset_on: 2 }]
    expect: { status: complete, writes: [POST /**/restore, POST /**/reset_password] }
  # A rename does not hide a new value.
  - push: true
    plan: [{ id: again, adapter: neon, op: branch, name: feat, reset_on: 3 }]
    twice: true
    expect: { status: complete, writes: [POST /**/restore, POST /**/reset_password] }
  - push: true
    expect: *nothing
