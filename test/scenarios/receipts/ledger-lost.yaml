name: A ledger line that is gone from the table stops the run, and a recovery brings it back from the receipt
rules: [I8]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: other, adapter: clerk, op: redirect_allow, url: https://other.acme.example/ }
steps:
  - open: feat
  - item: { of: scope, sk: "LEDGER#cb", gone: true }
    except: { leftovers: the corruption is under test, replay: a redelivery would hit it }
  - command: destroy
    except: { leftovers: the corruption is under test, replay: a redelivery would hit it }
    expect: { exit: 1, code: LEDGER_LOST, writes: 0, clerk: [https://feat.acme.example/, https://other.acme.example/] }
  - command: recover
    except: { leftovers: the corruption is under test, replay: a redelivery would hit it }
    expect:
      exit: 0
      kind: recover
      status: complete
      writes: 0
      says: ["line cb would be restored", "line other unchanged", "lockkeeper state recover --yes"]
  - command: recover --yes
    expect: { exit: 0, kind: recover, status: complete, writes: 0, managed: 2, says: "line cb restored" }
  - close: true
    expect: { kind: destroy, status: complete, clerk: [] }
