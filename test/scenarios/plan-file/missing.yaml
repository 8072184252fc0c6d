name: A commit without a plan file releases nothing, and a command says what is missing
plan: none
steps:
  - open: feat
    files: { notes.md: nothing to release }
    expect: { runs: [], requests: 0 }
    except: { again: there is no run }
  - command: apply
    expect: { exit: 2, code: PLAN_MISSING }
