import type { Authorizer } from '@lictor/mesh/internal';
import type { AgentSurvey } from '@lictor/protocol/internal';

/** Refused writes and unknown tokens have the same names and errors as the agent's log, so they need the same permission. */
export function filterRefusals(survey: AgentSurvey, authorizer: Authorizer): AgentSurvey {
  const answers = survey.answers.map((answer) =>
    (answer.refusals?.length || answer.unknownTokenHolders?.length) && !authorizer.allows('agent', answer.node, 'read')
      ? { ...answer, refusals: undefined, unknownTokenHolders: undefined }
      : answer,
  );
  return { ...survey, answers };
}
