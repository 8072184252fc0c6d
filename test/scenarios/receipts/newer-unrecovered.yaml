name: A receipt of a newer format stops every run, and no recovery goes back past it
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
  - tamper: { format: 2 }
    except: { replay: a redelivery would hit the corruption }
  - command: destroy
    except: { replay: a redelivery would hit the corruption }
    expect: { exit: 1, code: RECEIPT_VERSION, writes: 0, clerk: [https://feat.acme.example/] }
  - command: recover --yes
    except: { replay: a redelivery would hit the corruption }
    expect: { exit: 1, code: RECEIPT_VERSION, writes: 0 }
