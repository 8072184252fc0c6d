import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { notFound } from './errors.ts';
import type { Context, Team } from './state.ts';

/** `GET /orgs/{org}/teams/{team_slug}/memberships/{username}`: whether an account is in a team or one below it. */
export function getMembership(request: SimRequest, ctx: Context): SimResponse {
  const [organization = '', slug = '', login = ''] = ['org', 'team', 'login'].map((name) =>
    request.params[name]?.toLowerCase(),
  );
  const teams = (ctx.state.teams ?? []).filter((team) => team.organization.toLowerCase() === organization);
  const team = teams.find((one) => one.slug === slug);
  const states = team === undefined ? [] : withThoseBelow(team, teams).flatMap(({ members }) => members[login] ?? []);
  if (team === undefined || states.length === 0) return notFound();
  const url = `${ctx.url}/orgs/${team.organization}/teams/${team.slug}/memberships/${login}`;
  return ok({ url, role: 'member', state: states.includes('active') ? 'active' : 'pending' });
}

const withThoseBelow = (team: Team, all: readonly Team[]): Team[] => [
  team,
  ...all.filter(({ parent }) => parent === team.slug).flatMap((below) => withThoseBelow(below, all)),
];
