# Approval rules. README.md describes the row format.

# Repository roles, when the policy lists no approvers
- { row: "An administrator approves", decisions: [ada], is: complete }
- { row: "A maintainer approves", decisions: [mona], is: complete }
- { row: "Write access is not enough to approve", decisions: [bob], is: awaiting, refused: { bob: NOT_AN_APPROVER } }
- row: "Read access is not enough to approve"
  run: { author: [kim] }
  decisions: [eve]
  is: awaiting
  refused: { eve: NOT_AN_APPROVER }
- row: "Rejecting requires the same role"
  decisions: [{ by: bob, verdict: reject }]
  is: awaiting
  refused: { bob: NOT_AN_APPROVER }
- { row: "An administrator rejects", decisions: [{ by: ada, verdict: reject }], is: rejected }
- row: "A former administrator cannot approve"
  github: { roles: { ada: write } }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }

# Listed approvers
- row: "A listed user approves regardless of role"
  production: { approvers: [eve] }
  run: { author: [kim] }
  decisions: [eve]
  is: complete
- row: "An unlisted administrator cannot approve"
  production: { approvers: [bob] }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "Logins are case-insensitive"
  production: { approvers: [BOB] }
  decisions: [{ by: Bob, through: github }]
  is: complete
- row: "Another environment’s approver cannot approve production"
  others: { preview: { protected: true, approvers: [bob] } }
  production: { approvers: [ada] }
  decisions: [bob]
  is: awaiting
  refused: { bob: NOT_AN_APPROVER }

# Self-approval
- row: "The author cannot approve"
  run: { author: [ada] }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "The committer cannot approve"
  run: { author: [eve, ADA] }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- { row: "The author can reject", run: { author: [ada] }, decisions: [{ by: ada, verdict: reject }], is: rejected }
- row: "The user who started the run cannot approve"
  run: { by: ada }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "The user who started the run cannot approve on GitHub"
  run: { by: ada }
  decisions: [{ by: ada, through: github }]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "A listed author cannot approve"
  production: { approvers: [ada, mona] }
  run: { author: [ada] }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "allow_self lets the author approve"
  production: { allow_self: true }
  run: { author: [ada] }
  decisions: [ada]
  is: complete
- row: "allow_self lets the user who started the run approve"
  production: { allow_self: true }
  run: { by: ada }
  decisions: [ada]
  is: complete
- row: "allow_self does not make the author an approver"
  production: { allow_self: true }
  run: { author: [bob], by: bob }
  decisions: [bob]
  is: awaiting
  refused: { bob: NOT_AN_APPROVER }
- row: "Every environment must set allow_self"
  production: { allow_self: true }
  others: { preview: { protected: true } }
  run: { environment: preview, writes: production, author: [ada] }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "The user who triggered a bot’s commit cannot approve"
  run: { author: ["renovate[bot]"], by: ada }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "Another user can approve a bot’s commit"
  run: { author: ["renovate[bot]"], by: ada }
  decisions: [mona]
  is: complete
- row: "The author cannot approve a run triggered by a bot"
  run: { author: [ada], by: "merge-queue[bot]" }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }

# Bots and unverified identities
- row: "An app cannot approve"
  github: { bots: [ada] }
  decisions: [{ by: ada, through: github }]
  is: awaiting
  refused: { ada: APPROVER_NOT_A_PERSON }
- row: "A listed bot cannot approve"
  production: { approvers: [deploy-bot] }
  github: { bots: [deploy-bot] }
  decisions: [{ by: deploy-bot, through: github }]
  is: awaiting
  refused: { deploy-bot: APPROVER_NOT_A_PERSON }
- row: "A bot cannot reject"
  production: { approvers: [deploy-bot] }
  github: { bots: [deploy-bot] }
  decisions: [{ by: deploy-bot, through: github, verdict: reject }]
  is: awaiting
  refused: { deploy-bot: APPROVER_NOT_A_PERSON }
- row: "An unmapped principal cannot approve"
  decisions: [{ by: ada, as: "arn:aws:iam::123456789012:user/stranger" }]
  is: awaiting
  refused: { ada: APPROVER_NOT_A_PERSON }
- row: "A principal cannot approve as another user"
  decisions: [{ by: ada, as: "arn:aws:iam::123456789012:user/bob" }]
  is: awaiting
  refused: { ada: APPROVER_NOT_A_PERSON }
- row: "An installation ignores a local user"
  decisions: [{ by: ada, through: machine }]
  is: awaiting
  refused: { ada: APPROVER_NOT_A_PERSON }
- row: "The local user decides a local run"
  mode: local
  run: { author: [kim], by: kim }
  decisions: [{ by: kim, through: machine }]
  is: complete
- row: "One local approval is enough even if two are required"
  mode: local
  production: { required: 2 }
  decisions: [{ by: kim, through: machine }]
  is: complete

# Former members
- row: "A listed user who left the repository cannot approve"
  production: { approvers: [mona] }
  github: { roles: { mona: none } }
  decisions: [{ by: mona, through: github }]
  is: awaiting
  refused: { mona: NOT_AN_APPROVER }
- row: "A listed and mapped AWS principal needs no GitHub access"
  production: { approvers: [mona] }
  github: { roles: { mona: none } }
  decisions: [mona]
  is: complete
- row: "An approval does not count if the user leaves before it is evaluated"
  decisions: [{ by: mona, meanwhile: { roles: { mona: none } } }]
  is: awaiting
  refused: { mona: NOT_AN_APPROVER }
- row: "A former team member cannot approve"
  production: { approvers: [team acme/releases] }
  github: { teams: { acme/releases: [] } }
  decisions: [bob]
  is: awaiting
  refused: { bob: NOT_AN_APPROVER }

# Teams
- row: "A team member approves"
  production: { approvers: [team acme/releases] }
  github: { teams: { acme/releases: [Bob] } }
  decisions: [bob]
  is: complete
- row: "A user listed next to a team approves"
  production: { approvers: [team acme/releases, eve] }
  run: { author: [kim] }
  github: { teams: { acme/releases: [bob] } }
  decisions: [eve]
  is: complete
- row: "Membership in one listed team is enough"
  production: { approvers: [team acme/owners, team acme/releases] }
  github: { teams: { acme/owners: [], acme/releases: [bob] } }
  decisions: [bob]
  is: complete
- row: "An administrator outside the team cannot approve"
  production: { approvers: [team acme/releases] }
  github: { teams: { acme/releases: [bob] } }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "An inaccessible team has no members"
  production: { approvers: [team acme/hidden] }
  decisions: [bob]
  is: awaiting
  refused: { bob: NOT_AN_APPROVER }
- row: "Team membership does not let the author approve"
  production: { approvers: [team acme/releases] }
  run: { author: [bob] }
  github: { teams: { acme/releases: [bob] } }
  decisions: [bob]
  is: awaiting
  refused: { bob: NOT_AN_APPROVER }

# Multiple approvals
- row: "One of two approvals is not enough"
  production: { required: 2 }
  decisions: [ada]
  is: awaiting
  approved: [ada]
- row: "Two of three approvers are enough"
  production: { required: 2, approvers: [ada, mona, kim] }
  decisions: [ada, kim]
  is: complete
- row: "One user counts once across channels"
  production: { required: 2 }
  decisions: [ada, { by: ada, through: github }]
  is: awaiting
  approved: [ada]
- row: "One user counts once regardless of case"
  production: { required: 2 }
  decisions: [ada, { by: ADA, through: github }]
  is: awaiting
  approved: [ADA]
- row: "The author does not count as a second approver"
  production: { required: 2 }
  run: { author: [kim] }
  decisions: [ada, kim]
  is: awaiting
  approved: [ada]
  refused: { kim: NOT_AN_APPROVER }
- row: "With allow_self the author counts as a second approver"
  production: { required: 2, allow_self: true }
  run: { author: [kim] }
  decisions: [ada, kim]
  is: complete
- row: "One rejection overrides two approvals"
  production: { required: 3 }
  decisions: [ada, mona, { by: kim, verdict: reject }]
  is: rejected
- row: "An unauthorized rejection has no effect"
  production: { required: 2 }
  decisions: [ada, { by: bob, verdict: reject }, mona]
  is: complete
  refused: { bob: NOT_AN_APPROVER }
- row: "An approval stops counting when its user loses the role"
  production: { required: 2 }
  decisions: [{ by: ada }, { by: mona, meanwhile: { roles: { ada: write } } }]
  is: awaiting
  approved: [mona]
  refused: { ada: NOT_AN_APPROVER }
- row: "The stricter environment sets the required number"
  production: { required: 2 }
  others: { preview: { protected: true } }
  run: { environment: preview, writes: production }
  decisions: [ada]
  is: awaiting
  approved: [ada]

# Lines that write to another environment
- row: "A preview that writes production needs a production approver"
  production: { approvers: [bob] }
  run: { environment: preview, writes: production }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "A production approver approves a preview that writes production"
  production: { approvers: [bob] }
  run: { environment: preview, writes: production }
  decisions: [bob]
  is: complete
- row: "An approver of only one of two environments cannot approve"
  production: { approvers: [ada, bob] }
  others: { preview: { protected: true, approvers: [bob] } }
  run: { environment: preview, writes: production }
  decisions: [ada]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "An approver of both environments approves"
  production: { approvers: [ada, bob] }
  others: { preview: { protected: true, approvers: [bob] } }
  run: { environment: preview, writes: production }
  decisions: [bob]
  is: complete
- row: "Environment names are case-sensitive"
  production: { approvers: [ada] }
  others: { Production: { approvers: [bob] } }
  decisions: [bob]
  is: awaiting
  refused: { bob: NOT_AN_APPROVER }

# Expiry, freezes and outages
- { row: "An expired request cannot be approved", before: expired, decisions: [ada], is: expired }
- { row: "An approved run waits during a freeze", before: frozen, decisions: [ada], is: awaiting }
- row: "A rejection during a freeze ends the run"
  before: frozen
  decisions: [{ by: ada, verdict: reject }]
  is: rejected
- { row: "A superseded request cannot be approved", before: superseded, decisions: [ada], is: superseded }
- { row: "No decision counts while the policy is invalid", before: broken, decisions: [ada], is: awaiting }
- { row: "No decision counts while the role lookup fails", decisions: [{ by: ada, down: permission }], is: awaiting }
- { row: "No decision counts while the author lookup fails", decisions: [{ by: ada, down: authorsOf }], is: awaiting }
- row: "No decision counts while the account lookup fails"
  decisions: [{ by: ada, through: github, down: isPerson }]
  is: awaiting
- row: "No decision counts while the team lookup fails"
  production: { approvers: [team acme/releases] }
  github: { teams: { acme/releases: [bob] } }
  decisions: [{ by: bob, down: inTeam }]
  is: awaiting

# In Slack
- { row: "A mapped Slack member approves", decisions: [{ by: mona, through: slack }], is: complete }
- row: "An unmapped Slack member cannot approve"
  decisions: [{ by: mona, through: slack, as: U0STRANGER }]
  is: awaiting
  refused: { mona: APPROVER_NOT_A_PERSON }
- row: "A Slack member cannot approve as another user"
  decisions: [{ by: mona, through: slack, as: U0BOB00000 }]
  is: awaiting
  refused: { mona: APPROVER_NOT_A_PERSON }
- row: "A Slack member mapped to an app cannot approve"
  github: { bots: [mona] }
  decisions: [{ by: mona, through: slack }]
  is: awaiting
  refused: { mona: APPROVER_NOT_A_PERSON }
- row: "A Slack member with only write access cannot approve"
  decisions: [{ by: bob, through: slack }]
  is: awaiting
  refused: { bob: NOT_AN_APPROVER }
- row: "The author cannot approve in Slack"
  run: { author: [ada] }
  decisions: [{ by: ada, through: slack }]
  is: awaiting
  refused: { ada: NOT_AN_APPROVER }
- row: "One user in Slack and AWS counts once"
  production: { required: 2 }
  decisions: [ada, { by: ada, through: slack }]
  is: awaiting
  approved: [ada]
- row: "Two users in two channels count twice"
  production: { required: 2 }
  decisions: [ada, { by: mona, through: slack }]
  is: complete
- row: "A team member approves in Slack"
  production: { approvers: [team acme/releases] }
  github: { teams: { acme/releases: [bob] } }
  decisions: [{ by: bob, through: slack }]
  is: complete
