import type { AppHost } from './app-host.ts';
import { fly } from './fly.ts';
import { heroku } from './heroku.ts';
import { render } from './render.ts';

export const appHosts: readonly AppHost[] = [fly, heroku, render];
