using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Tables;

/// <summary>Test accessors for a session table around a lock table.</summary>
internal static class TableViews
{
    extension(SessionTable table)
    {
        public LockTable Locks => (LockTable)(table.Inner is StateMachineTable { Inner: var inner } ? inner : table.Inner);

        /// <summary>The application's state machines. Only for a table that has them.</summary>
        public StateMachineTable Machines => (StateMachineTable)table.Inner;

        /// <summary>The number of revoked locks whose clients have not acknowledged the revocation.</summary>
        public int Revoked => table.Locks.Revoked;

        /// <summary>What happened since the last <see cref="ClearEvents"/>.</summary>
        public IReadOnlyList<LockEvent> Events => table.Locks.Events;

        public IEnumerable<WatchedSession> WatchedSessions => table.Watched().OfType<WatchedSession>();

        public int RequestsOf(SessionId session) => table.Locks.RequestsOf(session);

        public void ClearEvents() => table.TakeChanges();

        /// <summary>Runs the lanes to their ends, in this thread, and sends the answers.</summary>
        public void Answer(Effects effects)
        {
            foreach (var lane in (table.Inner as StateMachineTable)?.TakeTouched().Select(m => m.Lane).OfType<MachineLane>() ?? [])
                Drain(table.Machines, lane);
            table.FlushAnswers(effects);
        }

        public void Read(StateReader reader) => table.Read(LogIndex.Zero, reader);

        /// <summary>Applies a command at time zero, for callers that do not need the time.</summary>
        /// <returns>The session that it ended; null for none.</returns>
        public SessionView? Apply(LogIndex index, Command command, Effects effects)
        {
            var session = command switch
            {
                CloseSession close => close.Session,
                ExpireSession expire => expire.Session,
                SessionRequest { Body: EndSession end } => end.Session,
                _ => default,
            };
            var before = table.Find(session);
            table.Apply(TimeSpan.Zero, index, command, effects);
            return table.Find(session) is null ? before : null;
        }
    }

    private static void Drain(StateMachineTable table, MachineLane lane)
    {
        for (var jobs = new Effects(); ; jobs.Clear())
        {
            lane.Proceed(TimeSpan.Zero, table.Skipped, jobs);
            if (jobs.Items is not [{ Message: Job job }])
                return;
            var batch = (Batch)job.Run();
            lane.Receive(TimeSpan.Zero, batch);
            lane.TakeEnded(TimeSpan.Zero);
            foreach (var (request, result) in batch.Results)
                table.Complete(request, result);
        }
    }
}
