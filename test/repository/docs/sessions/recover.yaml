name: A ledger line that is gone stops every run; a recovery shows what it would bring back, and does it
rules: [R1.83, R1.73, I8]
plan:
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: other, adapter: clerk, op: redirect_allow, url: https://other.acme.example/ }
steps:
  - open: feat
  - item: { of: scope, sk: "LEDGER#callback", gone: true }
    except: { books: the damage is what this is about, replay: the newest webhook would meet it }
  - command: apply --pr 1 --stack lockkeeper
    except: { books: the damage is what this is about, replay: the newest webhook would meet it }
    expect: { exit: 1, code: LEDGER_LOST, writes: 0 }
  - command: recover --pr 1 --stack lockkeeper
    except: { books: the damage is what this is about, replay: the newest webhook would meet it }
    expect: { exit: 0, writes: 0 }
  - command: recover --yes --pr 1 --stack lockkeeper
    expect: { exit: 0, writes: 0, managed: 2 }
