using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>What attackers must achieve or run into. Otherwise the attacks were too weak.</summary>
internal enum HostileProbe
{
    AttackerOpenedASession,
    AttackerGotALock,
    AttackerWaitedForALock,
    SessionWasRefusedForItsClient,
    RefusedForTheBytesOfASession,
    RefusedForTheBytesOfAClient,
    RequestHadToWaitForItsAnswer,
    RequestInAnothersSession,
    UnsoundRequestWasChosen,
    HonestClientGotALockMeanwhile,
    OperatorEndedASession,
}

/// <summary>Records what the attackers achieved.</summary>
internal sealed class HostileProbes(Watch watch) : LogChecker(watch)
{
    public override string Id => "probes of attackers";

    public override void Chosen(LockStep step)
    {
        switch (step.Command)
        {
            case SessionRequest { Body: EndSession } when step.Ended is not null:
                Hit(HostileProbe.OperatorEndedASession);
                break;
            case OpenSession open when Cluster.IsAttacker(open.Client):
                Hit(Watch.Locks.Table.Find(new SessionId(step.Index.Value)) is null
                    ? HostileProbe.SessionWasRefusedForItsClient : HostileProbe.AttackerOpenedASession);
                break;
            case SessionRequest request when Watch.Locks.Table.Find(request.Session) is { } session:
                Note(step, request, Cluster.IsAttacker(session.Client));
                break;
        }
    }

    private void Note(LockStep step, SessionRequest request, bool isAttacker)
    {
        var answer = step.Answers.FirstOrDefault(a => a.Session == request.Session && a.Sequence == request.Sequence).Answer;
        if (answer is Granted && !isAttacker)
            Hit(HostileProbe.HonestClientGotALockMeanwhile);
        if (!Cluster.Clients.Any(c => c.Secret.Matches(request.Secret)) && !isAttacker)
            Hit(HostileProbe.RequestInAnothersSession);
        if (!isAttacker)
            return;
        Hit(answer switch
        {
            Granted => HostileProbe.AttackerGotALock,
            Queued => HostileProbe.AttackerWaitedForALock,
            TooManyRequests { Limit: TableLimit.BytesOfSession } => HostileProbe.RefusedForTheBytesOfASession,
            TooManyRequests { Limit: TableLimit.BytesOfClient } => HostileProbe.RefusedForTheBytesOfAClient,
            BadName => HostileProbe.UnsoundRequestWasChosen,
            null => HostileProbe.RequestHadToWaitForItsAnswer,
            _ => null,
        });
    }

    private void Hit(HostileProbe? probe)
    {
        if (probe is { } hit)
            World.Probes.Hit(hit);
    }
}
