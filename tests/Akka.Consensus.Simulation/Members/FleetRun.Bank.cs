using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

internal sealed partial class FleetRun
{
    /// <summary>A run with a <see cref="FleetBank"/>, whose episodes take voters away.</summary>
    public RunResult RunWithBank(ulong seed) =>
        RunResult.Of(seed, _world, _cluster.Plan.Describe(), PlayWithBank, () => _cluster.Log.Configurations);

    private void PlayWithBank()
    {
        for (var count = _fleet.Pods.Voters + _random.Between(0, 3); count > 0; count--)
            _fleet.Pods.Add();
        _cluster.AddClient(node => new LockUser(_cluster, node, _seen)).Start();
        Recover();
        var bank = new FleetBank(_cluster);
        Action[] episodes = [ReplaceVoters, ReplaceVoters, () => LoseDisks(bank), () => LoseDisks(bank), ScaleDown, CrashInALoop, Overlap];
        for (var left = 3; left > 0; left--)
        {
            bank.Interrupt();
            _random.Pick(episodes)();
            Recover();
        }

        bank.DemandOutcomes();
    }

    /// <summary>Voters stop gracefully, as many as the group can do without, and their volumes are deleted.</summary>
    private void ReplaceVoters()
    {
        var voters = Some(Voters, Math.Max(1, Pods.Count - _fleet.Pods.Voters));
        Stop(voters);
        voters.ForEach(pod => _fleet.Pods.Wipe(pod));
    }

    /// <summary>Most voters lose their disks, each as soon as the one before is replaced.</summary>
    private void LoseDisks(FleetBank bank)
    {
        foreach (var pod in Some(Voters, Voters.Count / 2 + 1).Where(Pods.Contains))
        {
            bank.Lost.Add(pod.Id);
            _fleet.Pods.Wipe(pod).Start();
            Demand(Settles, 60 * Second, () => !Membership.IsVoter(pod.Id) && !Membership.IsChanging);
        }
    }
}
