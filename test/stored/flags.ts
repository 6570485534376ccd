/** The samples grow older every day, and a server refuses data that it has last used more than a week ago. This allows a hundred years. */
export const ANY_AGE = '-hcl=server_rejoin_age_max = "876000h"';
