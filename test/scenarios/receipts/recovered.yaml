name: A damaged receipt stops every run with its code, and a recovery goes back past it
rules: [I6]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
  - tamper: '{"format":1,'
    except: { replay: a redelivery would hit the corruption }
  - command: apply
    except: { replay: a redelivery would hit the corruption }
    expect: { exit: 1, code: RECEIPT_CORRUPT, writes: 0, says: lockkeeper state recover }
  - command: plan
    except: { replay: a redelivery would hit the corruption }
    expect: { exit: 1, code: RECEIPT_CORRUPT }
  - close: true
    except: { replay: a redelivery would hit the corruption }
    expect: { status: failed, problem: RECEIPT_CORRUPT, writes: 0, clerk: [https://feat.acme.example/] }
  - command: recover
    except: { replay: a redelivery would hit the corruption }
    expect:
      exit: 0
      kind: recover
      status: complete
      writes: 0
      says: ["from the receipt of run", "skipped receipt version"]
  - command: recover --yes
    expect: { exit: 0, kind: recover, status: complete, writes: 0, managed: 1 }
  - command: destroy
    expect: { exit: 0, kind: destroy, status: complete, clerk: [] }
