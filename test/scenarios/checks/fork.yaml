name: A pull request from a fork gets a neutral check, and nothing else
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: { branch: theirs, fork: true }
    as: mallory
    expect:
      runs: []
      writes: 0
      asked: []
      check: { conclusion: neutral, title: "From a fork", says: "does not read or run commits from forks" }
  - rerun: check
    as: mallory
    expect: { runs: [], writes: 0, asked: [], check: neutral }
