package sh.crit.e2d.vitals.internal.stubs;

import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;

/** Gives neutral answers for the methods that most fakes of this interface do not need. */
public interface QuestionsStub extends Questions {
  @Override
  default Gossip.Subscription answerInTurn(String topic, Asker asker, Responder responder) {
    return answer(topic, asker, responder);
  }

  @Override
  default Gossip.Subscription answerWithBytes(String topic, Asker asker, BytesResponder responder) {
    return () -> {};
  }
}
