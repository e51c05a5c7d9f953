package sh.crit.e2d.snapshot.internal.assembly;

import java.util.Optional;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.incremental.recorder.HistoryProbe;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.member.WatchedMember;
import sh.crit.e2d.snapshot.internal.owner.CompanionHistory;
import sh.crit.e2d.snapshot.internal.owner.CompanionRounds;
import sh.crit.e2d.snapshot.internal.owner.HistoryInspector;
import sh.crit.e2d.snapshot.internal.owner.NodeHistory;
import sh.crit.e2d.snapshot.internal.recording.BackupDuty;
import sh.crit.e2d.snapshot.internal.recording.RecorderElection;
import sh.crit.e2d.snapshot.internal.service.SurvivorRounds;
import sh.crit.e2d.snapshot.internal.store.NodeParts;

/**
 * The behaviour that differs between a node that runs its own etcd and a companion, which runs
 * alongside an externally managed etcd.
 */
enum BackupRole {
  NODE {
    @Override
    OwnMember member(BackupSettings settings, NodeParts parts) {
      return new OwnMember(parts.cluster(), parts.content(), settings::clientUrl, parts.name());
    }

    @Override
    HistoryInspector inspector(BackupSettings settings, Recorder.Sources sources) {
      return new NodeHistory(settings, sources.member());
    }

    @Override
    BackupDuty duty(StoreParts store) {
      return store.parts.leads()::getAsBoolean;
    }

    @Override
    Runnable start(StoreParts store, WritingParts writing) {
      SurvivorRounds rounds =
          new SurvivorRounds(
              store.settings.files(),
              store.member,
              writing.runner,
              store.known.status(),
              store.timing);
      if (!store.settings.interval().isZero()) {
        rounds.start();
      }
      return rounds::close;
    }
  },
  COMPANION {
    @Override
    OwnMember member(BackupSettings settings, NodeParts parts) {
      return new WatchedMember(parts.cluster(), parts.content(), parts.source(), parts.name());
    }

    @Override
    HistoryInspector inspector(BackupSettings settings, Recorder.Sources sources) {
      return new CompanionHistory(
          settings.slot().own(settings.files().companionHistory()),
          new HistoryProbe(sources, Optional.empty()));
    }

    @Override
    BackupDuty duty(StoreParts store) {
      return new RecorderElection(
          store::openUnlessForeign, store.member, store.timing, store.random);
    }

    @Override
    Runnable start(StoreParts store, WritingParts writing) {
      CompanionRounds rounds = new CompanionRounds(writing.owner, store.member);
      rounds.start(store.timing);
      Runnable stopFiles = store.controlPlane.start(store.timing);
      return () -> {
        rounds.close();
        stopFiles.run();
      };
    }
  };

  abstract OwnMember member(BackupSettings settings, NodeParts parts);

  abstract HistoryInspector inspector(BackupSettings settings, Recorder.Sources sources);

  abstract BackupDuty duty(StoreParts store);

  /** Starts the loops that only this role has, and returns an action that stops them. */
  abstract Runnable start(StoreParts store, WritingParts writing);
}
