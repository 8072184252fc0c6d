# Who may decide. README.md tells what a row holds.

# By role, where policy lists nobody
- { row: "An administrator approves", answers: [ada], is: complete }
- { row: "A maintainer approves", answers: [mona], is: complete }
- { row: "Somebody who may push does not", answers: [bob], is: asked, refused: { bob: NOT_AN_APPROVER } }
- { row: "Somebody who may read does not", run: { author: [kim] }, answers: [eve], is: asked, refused: { eve: NOT_AN_APPROVER } }
- { row: "A rejection takes the same role", answers: [{ by: bob, verdict: reject }], is: asked, refused: { bob: NOT_AN_APPROVER } }
- { row: "An administrator rejects", answers: [{ by: ada, verdict: reject }], is: rejected }
- { row: "A role of the past is none", github: { roles: { ada: write } }, answers: [ada], is: asked, refused: { ada: NOT_AN_APPROVER } }

# By the list
- { row: "One of the list approves whatever their role", production: { approvers: [eve] }, run: { author: [kim] }, answers: [eve], is: complete }
- { row: "An administrator who is not in the list does not", production: { approvers: [bob] }, answers: [ada], is: asked, refused: { ada: NOT_AN_APPROVER } }
- { row: "Logins are equal whatever their letters", production: { approvers: [BOB] }, answers: [{ by: Bob, through: github }], is: complete }
- {
    row: "The list of staging does not speak for production",
    others: { preview: { protected: true, approvers: [bob] } },
    production: { approvers: [ada] },
    answers: [bob],
    is: asked,
    refused: { bob: NOT_AN_APPROVER },
  }

# The author, and whoever triggered it
- { row: "The author does not approve", run: { author: [ada] }, answers: [ada], is: asked, refused: { ada: NOT_AN_APPROVER } }
- { row: "Nor whoever only committed it", run: { author: [eve, ADA] }, answers: [ada], is: asked, refused: { ada: NOT_AN_APPROVER } }
- { row: "The author withdraws their own by a rejection", run: { author: [ada] }, answers: [{ by: ada, verdict: reject }], is: rejected }
- { row: "Whoever started it does not approve", run: { by: ada }, answers: [ada], is: asked, refused: { ada: NOT_AN_APPROVER } }
- { row: "Not on another surface either", run: { by: ada }, answers: [{ by: ada, through: github }], is: asked, refused: { ada: NOT_AN_APPROVER } }
- {
    row: "Being listed does not change that",
    production: { approvers: [ada, mona] },
    run: { author: [ada] },
    answers: [ada],
    is: asked,
    refused: { ada: NOT_AN_APPROVER },
  }
- { row: "The author approves where policy lets them", production: { allow_self: true }, run: { author: [ada] }, answers: [ada], is: complete }
- { row: "Whoever started it does, too", production: { allow_self: true }, run: { by: ada }, answers: [ada], is: complete }
- {
    row: "That makes nobody an approver",
    production: { allow_self: true },
    run: { author: [bob], by: bob },
    answers: [bob],
    is: asked,
    refused: { bob: NOT_AN_APPROVER },
  }
- {
    row: "Of two environments both have to let them",
    production: { allow_self: true },
    others: { preview: { protected: true } },
    run: { environment: preview, writes: production, author: [ada] },
    answers: [ada],
    is: asked,
    refused: { ada: NOT_AN_APPROVER },
  }
- {
    row: "A bot’s commit belongs to whoever triggered it",
    run: { author: ["renovate[bot]"], by: ada },
    answers: [ada],
    is: asked,
    refused: { ada: NOT_AN_APPROVER },
  }
- { row: "A bot’s commit is anybody else’s to approve", run: { author: ["renovate[bot]"], by: ada }, answers: [mona], is: complete }
- {
    row: "What a bot triggered is the author’s all the same",
    run: { author: [ada], by: "merge-queue[bot]" },
    answers: [ada],
    is: asked,
    refused: { ada: NOT_AN_APPROVER },
  }

# No person
- { row: "An app approves nothing", github: { bots: [ada] }, answers: [{ by: ada, through: github }], is: asked, refused: { ada: APPROVER_NOT_A_PERSON } }
- {
    row: "A listed bot approves nothing",
    production: { approvers: [deploy-bot] },
    github: { bots: [deploy-bot] },
    answers: [{ by: deploy-bot, through: github }],
    is: asked,
    refused: { deploy-bot: APPROVER_NOT_A_PERSON },
  }
- {
    row: "A bot rejects nothing",
    production: { approvers: [deploy-bot] },
    github: { bots: [deploy-bot] },
    answers: [{ by: deploy-bot, through: github, verdict: reject }],
    is: asked,
    refused: { deploy-bot: APPROVER_NOT_A_PERSON },
  }
- {
    row: "A principal that is mapped to nobody approves nothing",
    answers: [{ by: ada, as: "arn:aws:iam::123456789012:user/stranger" }],
    is: asked,
    refused: { ada: APPROVER_NOT_A_PERSON },
  }
- {
    row: "Nor one that is mapped to somebody else",
    answers: [{ by: ada, as: "arn:aws:iam::123456789012:user/bob" }],
    is: asked,
    refused: { ada: APPROVER_NOT_A_PERSON },
  }
- { row: "A name at a machine is nobody on a deployed stack", answers: [{ by: ada, through: machine }], is: asked, refused: { ada: APPROVER_NOT_A_PERSON } }
- {
    row: "At their own machine whoever sits there decides",
    stack: embedded,
    run: { author: [kim], by: kim },
    answers: [{ by: kim, through: machine }],
    is: complete,
  }
- { row: "And is enough where two must approve", stack: embedded, production: { required: 2 }, answers: [{ by: kim, through: machine }], is: complete }

# Former members
- {
    row: "One who is listed and has left the repository approves nothing",
    production: { approvers: [mona] },
    github: { roles: { mona: none } },
    answers: [{ by: mona, through: github }],
    is: asked,
    refused: { mona: NOT_AN_APPROVER },
  }
- {
    row: "Through AWS the list and the mapping are enough: whoever leaves is taken out of the policy",
    production: { approvers: [mona] },
    github: { roles: { mona: none } },
    answers: [mona],
    is: complete,
  }
- {
    row: "One who leaves between the answer and its judgement has approved nothing",
    answers: [{ by: mona, meanwhile: { roles: { mona: none } } }],
    is: asked,
    refused: { mona: NOT_AN_APPROVER },
  }
- {
    row: "One who has left the team approves nothing",
    production: { approvers: [team acme/releases] },
    github: { teams: { acme/releases: [] } },
    answers: [bob],
    is: asked,
    refused: { bob: NOT_AN_APPROVER },
  }

# Teams
- {
    row: "A member of the team approves",
    production: { approvers: [team acme/releases] },
    github: { teams: { acme/releases: [Bob] } },
    answers: [bob],
    is: complete,
  }
- {
    row: "A person beside the team does, too",
    production: { approvers: [team acme/releases, eve] },
    run: { author: [kim] },
    github: { teams: { acme/releases: [bob] } },
    answers: [eve],
    is: complete,
  }
- {
    row: "One of several teams is enough",
    production: { approvers: [team acme/owners, team acme/releases] },
    github: { teams: { acme/owners: [], acme/releases: [bob] } },
    answers: [bob],
    is: complete,
  }
- {
    row: "An administrator outside of the team does not",
    production: { approvers: [team acme/releases] },
    github: { teams: { acme/releases: [bob] } },
    answers: [ada],
    is: asked,
    refused: { ada: NOT_AN_APPROVER },
  }
- {
    row: "A team that GitHub does not show has nobody",
    production: { approvers: [team acme/hidden] },
    answers: [bob],
    is: asked,
    refused: { bob: NOT_AN_APPROVER },
  }
- {
    row: "The author is no approver because of a team",
    production: { approvers: [team acme/releases] },
    run: { author: [bob] },
    github: { teams: { acme/releases: [bob] } },
    answers: [bob],
    is: asked,
    refused: { bob: NOT_AN_APPROVER },
  }

# Several
- { row: "One of two is not enough", production: { required: 2 }, answers: [ada], is: asked, approved: [ada] }
- { row: "Two of three are", production: { required: 2, approvers: [ada, mona, kim] }, answers: [ada, kim], is: complete }
- { row: "One person twice is one", production: { required: 2 }, answers: [ada, { by: ada, through: github }], is: asked, approved: [ada] }
- { row: "Whatever the letters of their name", production: { required: 2 }, answers: [ada, { by: ADA, through: github }], is: asked, approved: [ADA] }
- {
    row: "The author makes no second",
    production: { required: 2 },
    run: { author: [kim] },
    answers: [ada, kim],
    is: asked,
    approved: [ada],
    refused: { kim: NOT_AN_APPROVER },
  }
- {
    row: "The author makes a second where policy lets them",
    production: { required: 2, allow_self: true },
    run: { author: [kim] },
    answers: [ada, kim],
    is: complete,
  }
- {
    row: "One rejection outweighs two approvals that come with it",
    production: { required: 3 },
    answers: [ada, mona, { by: kim, verdict: reject }],
    is: rejected,
  }
- {
    row: "A rejection that does not count outweighs nothing",
    production: { required: 2 },
    answers: [ada, { by: bob, verdict: reject }, mona],
    is: complete,
    refused: { bob: NOT_AN_APPROVER },
  }
- {
    row: "One who lost the role meanwhile is not counted any more",
    production: { required: 2 },
    answers: [{ by: ada }, { by: mona, meanwhile: { roles: { ada: write } } }],
    is: asked,
    approved: [mona],
    refused: { ada: NOT_AN_APPROVER },
  }
- {
    row: "The stricter of two environments says how many",
    production: { required: 2 },
    others: { preview: { protected: true } },
    run: { environment: preview, writes: production },
    answers: [ada],
    is: asked,
    approved: [ada],
  }

# What is written decides who is asked
- {
    row: "A preview whose line writes production asks its approvers",
    production: { approvers: [bob] },
    run: { environment: preview, writes: production },
    answers: [ada],
    is: asked,
    refused: { ada: NOT_AN_APPROVER },
  }
- { row: "Who then approve it", production: { approvers: [bob] }, run: { environment: preview, writes: production }, answers: [bob], is: complete }
- {
    row: "Of two lists one has to be in both",
    production: { approvers: [ada, bob] },
    others: { preview: { protected: true, approvers: [bob] } },
    run: { environment: preview, writes: production },
    answers: [ada],
    is: asked,
    refused: { ada: NOT_AN_APPROVER },
  }
- {
    row: "Whoever is in both approves",
    production: { approvers: [ada, bob] },
    others: { preview: { protected: true, approvers: [bob] } },
    run: { environment: preview, writes: production },
    answers: [bob],
    is: complete,
  }
- {
    row: "An environment called otherwise is no other’s",
    production: { approvers: [ada] },
    others: { Production: { approvers: [bob] } },
    answers: [bob],
    is: asked,
    refused: { bob: NOT_AN_APPROVER },
  }

# The moment
- { row: "An approval after the end approves nothing", before: expired, answers: [ada], is: expired }
- { row: "What is approved while it is frozen waits", before: frozen, answers: [ada], is: asked }
- { row: "A rejection while it is frozen ends it", before: frozen, answers: [{ by: ada, verdict: reject }], is: rejected }
- { row: "A question whose run has ended takes no answer", before: superseded, answers: [ada], is: superseded }
- { row: "Nobody decides while the policy has a mistake in it", before: broken, answers: [ada], is: asked }
- { row: "Nobody decides while GitHub does not tell roles", answers: [{ by: ada, down: permission }], is: asked }
- { row: "Nobody decides while GitHub does not tell authors", answers: [{ by: ada, down: authorsOf }], is: asked }
- { row: "Nobody decides while GitHub does not tell accounts", answers: [{ by: ada, through: github, down: isPerson }], is: asked }
- {
    row: "Nobody decides while GitHub does not tell teams",
    production: { approvers: [team acme/releases] },
    github: { teams: { acme/releases: [bob] } },
    answers: [{ by: bob, down: inTeam }],
    is: asked,
  }

# In Slack
- { row: "A Slack member is the person that policy maps", answers: [{ by: mona, through: slack }], is: complete }
- {
    row: "A member that is mapped to nobody approves nothing",
    answers: [{ by: mona, through: slack, as: U0STRANGER }],
    is: asked,
    refused: { mona: APPROVER_NOT_A_PERSON },
  }
- {
    row: "Nor a member that is mapped to somebody else",
    answers: [{ by: mona, through: slack, as: U0BOB00000 }],
    is: asked,
    refused: { mona: APPROVER_NOT_A_PERSON },
  }
- {
    row: "A member whose account is an app’s approves nothing",
    github: { bots: [mona] },
    answers: [{ by: mona, through: slack }],
    is: asked,
    refused: { mona: APPROVER_NOT_A_PERSON },
  }
- { row: "A member who may only push approves nothing", answers: [{ by: bob, through: slack }], is: asked, refused: { bob: NOT_AN_APPROVER } }
- {
    row: "The author does not approve in Slack either",
    run: { author: [ada] },
    answers: [{ by: ada, through: slack }],
    is: asked,
    refused: { ada: NOT_AN_APPROVER },
  }
- { row: "One person in Slack and through AWS is one", production: { required: 2 }, answers: [ada, { by: ada, through: slack }], is: asked, approved: [ada] }
- { row: "Two people on two surfaces are two", production: { required: 2 }, answers: [ada, { by: mona, through: slack }], is: complete }
- {
    row: "A member of a team approves in Slack",
    production: { approvers: [team acme/releases] },
    github: { teams: { acme/releases: [bob] } },
    answers: [{ by: bob, through: slack }],
    is: complete,
  }
